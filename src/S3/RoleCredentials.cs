using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Keelson.Store.Host.Threads;

namespace Keelson.S3;

/// <summary>
/// The keys of a role, renewed before they expire. The SDK's own classes load their client of STS by reflection, which
/// native programs lack, or from a registry of the whole process, which is not a library's to change.
/// </summary>
/// <param name="tokenFile">Has a web identity, and is read each time because its issuer replaces it; or null.</param>
internal sealed class RoleCredentials(
    AmazonSecurityTokenServiceConfig config, AssumeRoleRequest role, AWSCredentials source, string? tokenFile)
    : RefreshingAWSCredentials
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    public string Role => role.RoleArn;

    public string Operation => tokenFile is null ? "AssumeRole" : "AssumeRoleWithWebIdentity";

    protected override CredentialsRefreshState GenerateNewCredentials() =>
        CallerThread.Wait(new ValueTask<CredentialsRefreshState>(GenerateNewCredentialsAsync()));

    protected override async Task<CredentialsRefreshState> GenerateNewCredentialsAsync()
    {
        using var timeout = new CancellationTokenSource(S3Call.ResponseTimeout);
        using var sts = new AmazonSecurityTokenServiceClient(source, config);
        Credentials? keys = tokenFile is null
            ? (await sts.AssumeRoleAsync(role, timeout.Token)).Credentials
            : (await sts.AssumeRoleWithWebIdentityAsync(WithToken(tokenFile), timeout.Token)).Credentials;
        PreemptExpiryTime = Margin;
        return keys is { Expiration: { } end }
            ? new(new ImmutableCredentials(keys.AccessKeyId, keys.SecretAccessKey, keys.SessionToken), end)
            : throw new AmazonClientException("expected keys in the response, found none");
    }

    private AssumeRoleWithWebIdentityRequest WithToken(string file) => new()
    {
        RoleArn = role.RoleArn,
        RoleSessionName = role.RoleSessionName,
        DurationSeconds = role.DurationSeconds,
        WebIdentityToken = File.ReadAllText(file).Trim(),
    };
}
