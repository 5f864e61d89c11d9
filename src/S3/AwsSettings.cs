using System.Globalization;
using System.Text;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Credentials;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;

namespace Keelson.S3;

/// <summary>What a location leaves to AWS's variables and profiles, as they are now.</summary>
internal sealed class AwsSettings
{
    private const int RolesMax = 8;

    private readonly S3Location _place;
    private readonly AwsProfiles _usual;
    private readonly AwsProfiles _logins;
    private readonly string _profile;

    /// <exception cref="AmazonClientException">The location's credentials file is unusable.</exception>
    public AwsSettings(S3Location place)
    {
        _place = place;
        _usual = AwsProfiles.ReadUsual(Variable);
        _logins = place.CredentialsFile is { } file ? AwsProfiles.Read(file) : _usual;
        // A shell's profile may be meant for other files than the one that was named.
        _profile = _logins == _usual || _logins.Names.Contains(UsualProfile) ? UsualProfile : AwsProfiles.Default;
    }

    public string Region => _place.GivenRegion ?? UsualRegion ?? _place.Region;

    public S3AddressingStyle Style => _place.AddressingStyle == S3AddressingStyle.Auto
        ? S3Location.ParseStyle(Setting("addressing_style"))
        : _place.AddressingStyle;

    public AwsConnections Connections => AwsConnections.Trusting(Variable("AWS_CA_BUNDLE") ?? Setting("ca_bundle"));

    private string UsualProfile =>
        AWSConfigs.AWSProfileName is [_, ..] name ? name : Variable("AWS_PROFILE") ?? AwsProfiles.Default;

    private string? UsualRegion => Variable("AWS_REGION") ?? Variable("AWS_DEFAULT_REGION") ?? Setting("region");

    /// <summary>The sources have the order of the SDK's DefaultAWSCredentialsIdentityResolver.</summary>
    /// <exception cref="AmazonClientException">There are none.</exception>
    public async Task<AWSCredentials> FindCredentialsAsync()
    {
        if (_place.CredentialsFile is { } file)
        {
            string found = string.Join(", ", _logins.Names.Select(static name => $"[{name}]").DefaultIfEmpty("none"));
            return OfProfile(_profile, RolesMax) ?? throw new AmazonClientException(
                $"{AwsProfiles.Expect(_profile, file)}, found "
                + (_logins.Names.Contains(_profile) ? "neither" : $"{found}; AWS_PROFILE chooses a profile"));
        }

        bool isChosenByProgram =
            AWSConfigs.AWSCredentialsGenerators is not null || AWSConfigs.AWSProfilesLocation is [_, ..];
        AWSCredentials? own = isChosenByProgram
            ? null
            : KeysOf(VariableFor) ?? WebIdentityOf(name => VariableFor($"aws_{name}")) ?? OfProfile(_profile, RolesMax);
        try
        {
            // The roles of containers and instances are left to the SDK.
            return own ?? await DefaultAWSCredentialsIdentityResolver.GetCredentialsAsync();
        }
        catch (AmazonClientException exception)
        {
            throw new AmazonClientException(
                $"expected credentials in AWS_ACCESS_KEY_ID, a web identity, the profile [{_profile}] or a role of "
                + "the container or instance, found none: name a credentials file",
                exception);
        }
    }

    /// <summary>Null leaves it to the SDK, which looks into the user's profiles, and else takes Amazon's.</summary>
    public string? EndpointOf(string service) =>
        bool.TryParse(Variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), out bool isIgnored) && isIgnored
            ? null
            : Variable($"AWS_ENDPOINT_URL_{service}") ?? Variable("AWS_ENDPOINT_URL")
                ?? (_logins == _usual ? null : _logins[_profile, "endpoint_url"])
                ?? (MisleadsSdk(service) ? _usual[UsualProfile, "endpoint_url"] : null);

    /// <summary>Compose files and charts pass empty variables, which the SDK would take for an endpoint.</summary>
    public bool MisleadsSdk(string service) => IsEmpty($"AWS_ENDPOINT_URL_{service}") || IsEmpty("AWS_ENDPOINT_URL");

    private static AWSCredentials? KeysOf(Func<string, string?> find) =>
        (find("aws_access_key_id"), find("aws_secret_access_key") ?? find("aws_secret_key")) switch
        {
            ({ } id, _) when !Ascii.IsValid(id) =>
                throw new AmazonClientException("expected only ASCII in aws_access_key_id, found other characters"),
            ({ } id, { } key) when find("aws_session_token") is { } token => new SessionAWSCredentials(id, key, token),
            ({ } id, { } key) => new BasicAWSCredentials(id, key),
            _ => null,
        };

    private static AssumeRoleRequest RoleOf(Func<string, string?> find) => new()
    {
        RoleArn = find("role_arn"),
        RoleSessionName = find("role_session_name") ?? "keelson",
        ExternalId = find("external_id"),
        DurationSeconds = int.TryParse(find("duration_seconds"), CultureInfo.InvariantCulture, out int seconds)
            ? seconds
            : null,
    };

    /// <summary>A value from a Kubernetes Secret often ends with a line feed.</summary>
    private string? Variable(string name) => _place.ReadVariable(name)?.Trim() is [_, ..] value ? value : null;

    private bool IsEmpty(string name) => _place.ReadVariable(name)?.Trim() is "";

    private string? VariableFor(string setting) => Variable(setting.ToUpperInvariant());

    private string? Setting(string name) => _logins[_profile, name] ?? _usual[UsualProfile, name];

    private RoleCredentials? WebIdentityOf(Func<string, string?> find) =>
        find("role_arn") is not null && find("web_identity_token_file") is { } file
            ? new RoleCredentials(ConfigureSts(), RoleOf(find), new AnonymousAWSCredentials(), file)
            : null;

    private AWSCredentials? OfProfile(string profile, int rolesLeft)
    {
        string? Find(string name) => _logins[profile, name];
        if (Find("role_arn") is null || (Find("source_profile") ?? Find("credential_source")) is not { } from)
        {
            return WebIdentityOf(Find) ?? KeysOf(Find)
                ?? (Find("credential_process") is { } command ? new ProcessAWSCredentials(command) : null);
        }

        AWSCredentials? source = (Find("source_profile"), from.ToUpperInvariant()) switch
        {
            (null, "ENVIRONMENT") => KeysOf(VariableFor),
            (null, "ECSCONTAINER") => new GenericContainerCredentials(),
            (null, "EC2INSTANCEMETADATA") => new InstanceProfileAWSCredentials(),
            _ => KeysOf(name => _logins[from, name]) ?? (rolesLeft > 0 ? OfProfile(from, rolesLeft - 1) : null),
        };
        return source is null
            ? throw new AmazonClientException($"expected credentials for the role of [{profile}] in {from}, found none")
            : new RoleCredentials(ConfigureSts(), RoleOf(Find), source, tokenFile: null);
    }

    private AmazonSecurityTokenServiceConfig ConfigureSts()
    {
        var config = new AmazonSecurityTokenServiceConfig { IgnoreConfiguredEndpointUrls = MisleadsSdk("STS") };
        Connections.Configure(config, EndpointOf("STS"), UsualRegion ?? Region);
        return config;
    }
}
