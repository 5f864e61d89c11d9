using Keelson.Etcd;

namespace Keelson.StoreServer.Handlers;

/// <summary>The result of taking a ticket.</summary>
/// <param name="Ticket">The new ticket, or the one that the lease had.</param>
/// <param name="Value">What its key holds.</param>
internal sealed record TicketEntry(AnswerHeader Header, QueueTicket Ticket, ReadOnlyMemory<byte> Value);
