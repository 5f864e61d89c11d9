using Keelson.Base.Identity;

namespace Keelson.StoreServer.Handlers;

/// <summary>A waiter's entry in the queue of a lock or an election.</summary>
/// <param name="Key">The key that stands for it.</param>
/// <param name="Created">The revision at which it was taken: earlier ones come first.</param>
/// <param name="Lease">The ticket is lost with this lease.</param>
internal sealed record QueueTicket(ReadOnlyMemory<byte> Key, Revision Created, LeaseId Lease);
