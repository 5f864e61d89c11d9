using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>The API server refused a request.</summary>
public sealed class ApiException(Status status)
    : Exception(status.Message.Length > 0 ? status.Message : $"the API server responded with status {status.Code}")
{
    public Status Status { get; } = status;

    /// <summary>The HTTP status.</summary>
    public int Code => Status.Code;

    /// <summary>For programs: "AlreadyExists", for example.</summary>
    public string Reason => Status.Reason;

    /// <summary>How long the server asks the client to wait before a retry; null if it does not say.</summary>
    public TimeSpan? RetryAfter =>
        Status.Details is { RetryAfterSeconds: > 0 and var seconds } ? TimeSpan.FromSeconds(seconds) : null;

    public bool IsNotFound => Reason == "NotFound";

    public bool IsAlreadyExists => Reason == "AlreadyExists";

    /// <summary>The object has changed since it was read.</summary>
    public bool IsConflict => Reason == "Conflict";

    /// <summary>Nothing can be created in the namespace, because it is being deleted.</summary>
    public bool IsNamespaceTerminating =>
        Status.Details?.Causes?.Exists(static cause => cause.Reason == "NamespaceTerminating") == true;

    /// <summary>The version that a list or a watch began at is no longer available.</summary>
    public bool IsExpired => Reason is "Expired" or "Gone";

    /// <summary>
    /// Whether a request failed because the server is unreachable or busy, so that it may succeed later.
    /// </summary>
    public static bool IsTransient(Exception exception) =>
        exception is HttpRequestException or HttpIOException or ApiException { Code: 429 or >= 500 }
            or IOException { InnerException: System.Net.Sockets.SocketException or IOException };

    /// <summary>Whether a request was refused or got no response, as opposed to a cancellation or a bug.</summary>
    internal static bool IsFailedRequest(Exception exception) => exception is ApiException || IsTransient(exception);
}
