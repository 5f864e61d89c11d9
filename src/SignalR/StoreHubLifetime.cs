using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Options;

namespace Keelson.SignalR;

/// <summary>Turns SignalR's many calls into the few of a <see cref="HubBackplane"/>.</summary>
internal sealed class StoreHubLifetime<THub> : HubLifetimeManager<THub>
    where THub : Hub
{
    private readonly HubBackplane _backplane;

    public StoreHubLifetime(
        BackplaneService service,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allHubs,
        IOptions<HubOptions<THub>> thisHub)
    {
        // A protocol that the hub does not offer, such as Blazor's, may be unable to write its arguments.
        IList<string>? offered = thisHub.Value.SupportedProtocols ?? allHubs.Value.SupportedProtocols;
        _backplane = service.Open(
            typeof(THub).FullName!,
            new HubProtocols([.. resolver.AllProtocols.Where(protocol =>
                offered is null || offered.Contains(protocol.Name, StringComparer.OrdinalIgnoreCase))]));
    }

    public override Task OnConnectedAsync(HubConnectionContext connection) => _backplane.ConnectAsync(connection);

    public override Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        _backplane.Disconnect(connection);
        return Task.CompletedTask;
    }

    public override Task SendAllAsync(
        string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendAllExceptAsync(methodName, args, [], cancellationToken);

    public override Task SendAllExceptAsync(
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default) =>
        _backplane.SendAsync(Audience.All, [], excludedConnectionIds, new(methodName, args), cancellationToken);

    public override Task SendConnectionAsync(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        return _backplane.SendAsync(Audience.Connections, [connectionId], [], new(methodName, args), cancellationToken);
    }

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) =>
        _backplane.SendAsync(Audience.Connections, Clean(connectionIds), [], new(methodName, args), cancellationToken);

    public override Task SendGroupAsync(
        string groupName, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendGroupExceptAsync(groupName, methodName, args, [], cancellationToken);

    public override Task SendGroupExceptAsync(
        string groupName,
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groupName);
        return _backplane.SendAsync(
            Audience.Groups, [groupName], excludedConnectionIds, new(methodName, args), cancellationToken);
    }

    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) =>
        _backplane.SendAsync(Audience.Groups, Clean(groupNames), [], new(methodName, args), cancellationToken);

    public override Task SendUserAsync(
        string userId, string methodName, object?[] args, CancellationToken cancellationToken = default) =>
        SendUsersAsync([userId], methodName, args, cancellationToken);

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default) =>
        _backplane.SendAsync(Audience.Users, Clean(userIds), [], new(methodName, args), cancellationToken);

    public override Task AddToGroupAsync(
        string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        RegroupAsync(connectionId, groupName, isMember: true, cancellationToken);

    public override Task RemoveFromGroupAsync(
        string connectionId, string groupName, CancellationToken cancellationToken = default) =>
        RegroupAsync(connectionId, groupName, isMember: false, cancellationToken);

    public override Task<T> InvokeConnectionAsync<T>(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        return _backplane.InvokeAsync<T>(connectionId, methodName, args, cancellationToken);
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result)
    {
        _backplane.Results.Complete(connectionId, result);
        return Task.CompletedTask;
    }

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type)
    {
        type = _backplane.Results.FindType(invocationId);
        return type is not null;
    }

    /// <summary>Leaves out empty names, as Microsoft's backplane for Redis does, and repeated ones.</summary>
    private static string[] Clean(IReadOnlyList<string> names) =>
        [.. names.Where(static name => !string.IsNullOrEmpty(name)).Distinct()];

    private Task RegroupAsync(string connectionId, string groupName, bool isMember, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        return _backplane.RegroupAsync(connectionId, groupName, isMember, cancellation);
    }
}
