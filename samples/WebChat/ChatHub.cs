using Microsoft.AspNetCore.SignalR;

namespace Keelson.Samples.WebChat;

/// <summary>An ordinary hub: it knows nothing of the other instances.</summary>
internal sealed class ChatHub : Hub
{
    public Task Join(string room) => Groups.AddToGroupAsync(Context.ConnectionId, room);

    public Task Say(string room, string text) => Clients.Group(room).SendAsync("Hear", text);
}
