using System.Net;
using System.Security.Authentication;
using System.Xml;
using Amazon.Runtime;
using Keelson.Base.Tasks;

namespace Keelson.S3;

/// <summary>An operation, and what its failures mean.</summary>
/// <param name="Url">The object or folder.</param>
/// <param name="Right">What a policy has to allow for it.</param>
internal sealed record S3Call(string Url, string Operation, string Right)
{
    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The limit for one attempt.</summary>
    public TimeSpan Timeout { get; init; } = ResponseTimeout;

    /// <summary>Whether the same call may work a little later.</summary>
    public static bool MayPass(Exception failure) => failure switch
    {
        AmazonUnmarshallingException => true,
        AmazonServiceException { StatusCode: > 0 } refusal => refusal.ErrorCode is "RequestTimeout" or "Throttling"
            || (int)refusal.StatusCode is 200 or 408 or 429 or (>= 500 and not (501 or 507)),
        { InnerException: AuthenticationException } => false,
        AmazonServiceException { InnerException: { } cause } => MayPass(cause),
        _ => failure is IOException or HttpRequestException or TimeoutException or OperationCanceledException
            or XmlException,
    };

    /// <summary>The service's response behind an exception of <see cref="Fail"/>; null if there was none.</summary>
    public static AmazonServiceException? RefusalOf(IOException failure) =>
        failure.InnerException as AmazonServiceException;

    /// <summary>
    /// The HResult of failures that name their URL. It has the bit for codes of applications. Callers of the library
    /// get a plain IOException.
    /// </summary>
    public const int Described = unchecked((int)0xA0530001);

    /// <param name="advice">Replaces the advice that follows from the failure alone.</param>
    public IOException Fail(Exception failure, string? advice = null)
    {
        string cause = failure switch
        {
            OperationCanceledException => "the service did not respond in time",
            // The SDK reads the user's files itself, once. Its message would quote the line, which may be the key.
            InvalidDataException or TypeInitializationException =>
                "AWS's SDK cannot read a variable, or a line of its usual files, such as ~/.aws/config: look for one "
                + "that is neither [NAME] nor NAME = VALUE, or a region with quotes or a comment, and start again",
            _ => failure.Explain().ReplaceLineEndings(" ").TrimEnd('.', ' '),
        };
        if (failure is AmazonServiceException { ErrorCode: [_, ..] code } refusal)
        {
            cause += $" ({(int)refusal.StatusCode} {code})";
            advice ??= Advise(refusal);
        }

        string message = $"{Url}: {Operation} failed: {cause}{(advice is null ? "" : $". {advice}")}";
        return new IOException(message, failure) { HResult = Described };
    }

    private string? Advise(AmazonServiceException refusal) => refusal.ErrorCode switch
    {
        "InvalidAccessKeyId" or "InvalidClientTokenId" => "Check the access key's ID, and the endpoint",
        "SignatureDoesNotMatch" => "Check the secret key, and the region",
        "ExpiredToken" or "InvalidToken" => "Renew the credentials",
        "RequestTimeTooSkewed" => "Set this machine's clock",
        "NoSuchBucket" => "Create the bucket, or correct its name",
        "InvalidObjectState" => "Bring the object back from its archive tier",
        _ when refusal.StatusCode != HttpStatusCode.Forbidden => null,
        _ when refusal.Message.Contains("kms:", StringComparison.Ordinal) =>
            "The credentials need kms:GenerateDataKey and kms:Decrypt for the bucket's key",
        _ => $"The credentials need the right {Right}",
    };
}
