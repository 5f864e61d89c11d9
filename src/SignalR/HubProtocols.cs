using System.Buffers;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Keelson.SignalR;

/// <summary>
/// The protocols of a hub. A sender writes each message in all of them, since it alone knows the arguments' types.
/// </summary>
internal sealed class HubProtocols(IReadOnlyList<IHubProtocol> all)
{
    public static SerializedMessage Write(HubMessage message, IHubProtocol protocol) =>
        new(protocol.Name, protocol.GetMessageBytes(message));

    public SerializedMessage[] Write(HubMessage message) => [.. all.Select(protocol => Write(message, protocol))];

    /// <summary>Reads the message in which another instance's client has returned its result.</summary>
    public CompletionMessage ReadCompletion(SerializedMessage completion, Type result)
    {
        var bytes = new ReadOnlySequence<byte>(completion.Serialized);
        IHubProtocol? protocol = all.FirstOrDefault(each => each.Name == completion.ProtocolName);
        return protocol is not null && protocol.TryParseMessage(ref bytes, new ResultBinder(result), out var message)
            && message is CompletionMessage read
                ? read
                : throw new HubException(
                    $"expected a result in one of this hub's protocols, found one in {completion.ProtocolName}: give "
                    + "all instances the same protocols");
    }

    private sealed class ResultBinder(Type result) : IInvocationBinder
    {
        public Type GetReturnType(string invocationId) => result;

        public IReadOnlyList<Type> GetParameterTypes(string methodName) => throw new NotSupportedException();

        public Type GetStreamItemType(string streamId) => throw new NotSupportedException();
    }
}
