namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Keeps state derived from stored objects, and learns of each write before its client does.</summary>
internal interface IWriteObserver
{
    /// <summary>Waits until a stored write is in effect on this server, so that the next request sees that.</summary>
    ValueTask SettleAsync(WriteRequest write, Revision revision);
}
