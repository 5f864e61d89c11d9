namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>The result of a webhook call.</summary>
/// <param name="Body">Null if the call failed.</param>
/// <param name="Error">Why, in the words of client-go.</param>
internal sealed record WebhookReply(byte[]? Body, string Error = "")
{
    /// <summary>The HTTP status; zero if none arrived.</summary>
    public int Code { get; init; }

    /// <summary>The call timed out.</summary>
    public bool IsTimeout { get; init; }
}
