namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>When an event is made.</summary>
internal enum AuditStage
{
    RequestReceived,

    /// <summary>Only for watches and other streams, and for requests whose credentials are refused.</summary>
    ResponseStarted,
    ResponseComplete,

    /// <summary>Instead of <see cref="ResponseComplete"/>, after a bug in the server.</summary>
    Panic,
}
