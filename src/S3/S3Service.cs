using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Keelson.Base;

namespace Keelson.S3;

/// <summary>
/// Makes calls with the region and the addressing style that the service asks for, and repeats those whose failure may
/// pass. Any thread.
/// </summary>
/// <param name="patience">How long a call is repeated, once the service is known to exist.</param>
internal sealed partial class S3Service(S3Location place, TimeSpan patience)
{
    /// <summary>The style, the region and the credentials may each need one.</summary>
    private const int CorrectionsMax = 3;

    /// <summary>Is dropped after a refusal, so that the files are read again. A client owns no connections.</summary>
    private volatile S3Session? _session;

    private volatile string? _askedRegion;
    private volatile bool _asksForVirtualHost;
    private volatile bool _hasResponded;

    public static ExponentialBackoff Backoff { get; } = new(RetryDelays.UntilReady, TimeSpan.FromSeconds(15));

    /// <exception cref="IOException">The call has failed for good.</exception>
    public async Task<T> CallAsync<T>(
        S3Call call, Func<AmazonS3Client, CancellationToken, Task<T>> send, CancellationToken stop)
    {
        (long start, int corrections, int failures) = (Stopwatch.GetTimestamp(), 0, 0);
        while (true)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
            timeout.CancelAfter(call.Timeout);
            (S3Session? session, S3Call step) = (_session, call);
            try
            {
                session ??= _session = await ConnectAsync();
                if (session.Credentials is RoleCredentials role)
                {
                    step = new S3Call(call.Url, $"{role.Operation} of {role.Role}", $"sts:{role.Operation}");
                    await role.GetCredentialsAsync().WaitAsync(stop);
                    step = call;
                }

                T result = await send(session.Client, timeout.Token);
                _hasResponded = true;
                return result;
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The SDK's sources of credentials throw all kinds of exceptions.
                stop.ThrowIfCancellationRequested();
                _hasResponded |= failure is AmazonServiceException { StatusCode: >= HttpStatusCode.BadRequest };
                if (S3Call.MayPass(failure) && _hasResponded && Stopwatch.GetElapsedTime(start) < patience)
                {
                    await Task.Delay(Backoff.AfterFailures(++failures), stop);
                    continue;
                }

                bool isCorrected = corrections++ < CorrectionsMax && session is not null && Learn(failure, session);
                _session = null;
                if (!isCorrected)
                {
                    throw step.Fail(failure, step == call ? Advise(call, failure, session) : null);
                }
            }
        }
    }

    /// <summary>Amazon names it in a header. Some services only do in the error's message.</summary>
    private static string? FindAskedRegion(Exception failure)
    {
        string? header =
            (failure.InnerException as HttpErrorResponseException)?.Response?.GetHeaderValue("x-amz-bucket-region");
        Match named = NamedRegion().Match(header is [_, ..] ? $"expecting '{header}'" : failure.Message);
        return named.Success ? named.Groups["name"].Value : null;
    }

    /// <summary>See treeverse/lakeFS#3490, apache/opendal#6549 and cloudlena/s3manager#82.</summary>
    private static bool AsksForVirtualHost(Exception failure) =>
        failure is AmazonS3Exception refusal && VirtualHost().IsMatch($"{refusal.ErrorCode} {refusal.Message}");

    [GeneratedRegex("expecting '(?<name>[A-Za-z0-9-]{1,63})'")]
    private static partial Regex NamedRegion();

    [GeneratedRegex("DomainForbidden|InvalidPathAccess|[Vv]irtual[ -]?[Hh]ost")]
    private static partial Regex VirtualHost();

    /// <summary>Returns whether a new session may succeed where this one was refused.</summary>
    private bool Learn(Exception failure, S3Session session)
    {
        if (session.MayChangeStyle && AsksForVirtualHost(failure))
        {
            _asksForVirtualHost = true;
            return true;
        }

        if (failure is AmazonS3Exception { StatusCode: < HttpStatusCode.NotFound }
            && FindAskedRegion(failure) is { } region && region != session.Region)
        {
            _askedRegion = region;
            return true;
        }

        return failure is AmazonS3Exception { ErrorCode: "ExpiredToken" };
    }

    private string? Advise(S3Call call, Exception failure, S3Session? session)
    {
        bool namesBucket = place.Endpoint is { } url && (url.AbsolutePath.Split('/').Contains(place.Bucket)
            || url.Host.StartsWith($"{place.Bucket}.", StringComparison.Ordinal));
        return (failure as AmazonS3Exception) switch
        {
            { ErrorCode: "NoSuchKey" } when call.Operation == S3Bucket.Listing => namesBucket
                ? $"Leave the bucket's name out of the endpoint {place.Endpoint}"
                : "Give the service's URL as the endpoint, without a bucket or folder",
            _ when AsksForVirtualHost(failure) => "Use the addressing style virtual, and an endpoint with a name",
            { StatusCode: HttpStatusCode.MovedPermanently } or { ErrorCode: "AuthorizationHeaderMalformed" } =>
                $"The request was signed for {session?.Region}: check that the endpoint and the region "
                + "(--backup-s3-region or AWS_REGION) are the bucket's",
            _ => null,
        };
    }

    private async Task<S3Session> ConnectAsync()
    {
        var settings = new AwsSettings(place);
        string region = _askedRegion ?? settings.Region;
        string? url = place.Endpoint?.ToString() ?? settings.EndpointOf("S3");
        var config = new AmazonS3Config
        {
            // Many other services refuse the checksums that the SDK adds by default. Each copy is read back instead.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            IgnoreConfiguredEndpointUrls = settings.MisleadsSdk("S3"),
        };
        settings.Connections.Configure(config, url, region);
        bool triesPath = settings.Style == S3AddressingStyle.Auto && config.ServiceURL != null && !_asksForVirtualHost;
        config.ForcePathStyle = triesPath || settings.Style == S3AddressingStyle.Path;
        AWSCredentials credentials = await settings.FindCredentialsAsync();
        return new S3Session(new AmazonS3Client(credentials, config), credentials, region, triesPath);
    }

    private sealed record S3Session(
        AmazonS3Client Client, AWSCredentials Credentials, string Region, bool MayChangeStyle);
}
