namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>How much of a request its events have; each level includes those before it.</summary>
internal enum AuditLevel
{
    None,
    Metadata,
    Request,
    RequestResponse,
}
