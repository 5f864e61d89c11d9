using Keelson.Base.Identity;

namespace Keelson.StoreServer.Handlers;

/// <summary>A place in a queue.</summary>
/// <param name="Key">The key that stands for it.</param>
/// <param name="Created">The revision at which it was taken: earlier ones come first.</param>
/// <param name="Lease">The place is lost with this lease.</param>
internal sealed record QueueTicket(ReadOnlyMemory<byte> Key, Revision Created, LeaseId Lease);
