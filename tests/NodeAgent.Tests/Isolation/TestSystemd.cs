using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Machines.Installation;

namespace Keelson.NodeAgent.Tests.Isolation;

/// <summary>Responds as systemd's socket does: with a signal first, and an error for a unit that exists.</summary>
internal sealed partial class TestSystemd : IAsyncDisposable
{
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly HashSet<string> _units = [];
    private readonly Task _serving;

    public TestSystemd(string folder)
    {
        _listener.Bind(new UnixDomainSocketEndPoint(Path = $"{folder}/systemd"));
        _listener.Listen();
        _serving = ServeAsync();
    }

    public string Path { get; }

    /// <summary>The successful ones: method, unit and properties.</summary>
    public List<string> Calls { get; } = [];

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await Task.WhenAny(_serving);
    }

    private static byte[] MessageOf(byte type, string error = "") => new DBusWriter()
        .Bytes((byte)'l', type, 0, 1).UInt32(0).UInt32(1)
        .Structs(field => field.Bytes(4).Signature("s").String(error)).Align(8).ToArray();

    [GeneratedRegex(@"([A-Za-z]*Unit[A-Za-z]*).*?(kubepods[^\0]*)", RegexOptions.Singleline)]
    private static partial Regex Call();

    [GeneratedRegex(@"([A-Za-z]+)\0\x01t\0")]
    private static partial Regex Property();

    private async Task ServeAsync()
    {
        byte[] buffer = new byte[4096];
        while (true)
        {
            using Socket peer = await _listener.AcceptAsync();
            await peer.ReceiveAsync(buffer);
            await peer.SendAsync(Encoding.ASCII.GetBytes($"DATA\r\nOK {Guid.Empty:N}\r\n"));
            int length = await peer.ReceiveAsync(buffer);
            await peer.SendAsync(MessageOf(4));
            await peer.SendAsync(Respond(buffer[..length]));
        }
    }

    private byte[] Respond(byte[] request)
    {
        string text = Encoding.Latin1.GetString(request);
        GroupCollection call = Call().Match(text).Groups;
        if (call[1].Value == "StartTransientUnit" && !_units.Add(call[2].Value))
        {
            return MessageOf(3, "org.freedesktop.systemd1.UnitExists");
        }

        Calls.Add($"{call[1]} {call[2]}" + string.Concat(Property().Matches(text).Select(match =>
            $" {match.Groups[1]}={BitConverter.ToInt64(request, (match.Index + match.Length + 7) & ~7)}")));
        return MessageOf(2);
    }
}
