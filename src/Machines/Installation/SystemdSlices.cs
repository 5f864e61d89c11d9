using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using Keelson.NodeAgent.Isolation;

namespace Keelson.Machines.Installation;

/// <summary>
/// Starts, changes and stops slices through systemd's D-Bus API (org.freedesktop.systemd1(5)), on the socket that needs
/// no bus daemon. systemctl cannot make transient slices, and would leave files behind for every pod.
/// </summary>
internal sealed class SystemdSlices(TimeProvider time, string socket = "/run/systemd/private") : ISlices
{
    private const string Service = "org.freedesktop.systemd1";
    private const byte MethodCall = 1;
    private const byte MethodReturn = 2;
    private const byte Error = 3;
    private const int MessageBytesMax = 1 << 20;

    /// <summary>The default of D-Bus libraries. systemd does not respond while it reloads.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(25);

    private readonly SliceDropIns _dropIns = new(Path.Combine(Path.GetDirectoryName(socket)!, "system"));

    public async Task SetAsync(string slice, Dictionary<string, ulong> properties, CancellationToken cancellation)
    {
        Action<DBusWriter>[] values =
        [
            .. properties.Select(static pair =>
                (Action<DBusWriter>)(writer => writer.String(pair.Key).Signature("t").UInt64(pair.Value))),
        ];
        _dropIns.WriteFor(slice);
        DBusWriter start = new DBusWriter().String(slice).String("replace").Structs(values).Structs();
        if (!await CallAsync("StartTransientUnit", "ssa(sv)a(sa(sv))", start, "UnitExists", cancellation))
        {
            const uint untilReboot = 1;
            DBusWriter change = new DBusWriter().String(slice).UInt32(untilReboot).Structs(values);
            await CallAsync("SetUnitProperties", "sba(sv)", change, tolerated: null, cancellation);
        }
    }

    public async Task StopAsync(string slice, CancellationToken cancellation)
    {
        await CallAsync("StopUnit", "ss", new DBusWriter().String(slice).String("replace"), "NoSuchUnit", cancellation);
        _dropIns.RemoveIfRoot(slice);
    }

    /// <summary>The header's fields are path, interface, member, destination and signature.</summary>
    private static byte[] RequestOf(string method, string types, byte[] body) => new DBusWriter()
        .Bytes((byte)'l', MethodCall, 0, 1).UInt32((uint)body.Length).UInt32(1)
        .Structs(
            static field => field.Bytes(1).Signature("o").String("/org/freedesktop/systemd1"),
            static field => field.Bytes(2).Signature("s").String($"{Service}.Manager"),
            field => field.Bytes(3).Signature("s").String(method),
            static field => field.Bytes(6).Signature("s").String(Service),
            field => field.Bytes(8).Signature("g").Signature(types))
        .Align(8).Bytes(body).ToArray();

    /// <summary>The kernel tells systemd who calls. The response is a line DATA, and one with OK and an ID.</summary>
    private static async Task AuthenticateAsync(NetworkStream stream, CancellationToken cancellation)
    {
        const int idLineRest = 32 + 2;
        await stream.WriteAsync("\0AUTH EXTERNAL\r\nDATA\r\nBEGIN\r\n"u8.ToArray(), cancellation);
        byte[] response = new byte["DATA\r\nOK "u8.Length];
        await stream.ReadExactlyAsync(response, cancellation);
        if (!response.AsSpan().EndsWith("OK "u8))
        {
            throw new IOException("permission denied");
        }

        await stream.ReadExactlyAsync(new byte[idLineRest], cancellation);
    }

    /// <summary>Skips the signals that systemd sends to every direct connection.</summary>
    private static async Task<bool> ReadResponseAsync(
        NetworkStream stream, string? tolerated, CancellationToken cancellation)
    {
        byte[] head = new byte[16];
        while (true)
        {
            await stream.ReadExactlyAsync(head, cancellation);
            long fields = (BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(12)) + 7L) & ~7L;
            long length = fields + BinaryPrimitives.ReadUInt32LittleEndian(head.AsSpan(4));
            byte[] rest = length <= MessageBytesMax ? new byte[length] : throw new IOException("a message is too long");
            await stream.ReadExactlyAsync(rest, cancellation);
            if (head[1] == MethodReturn)
            {
                return true;
            }

            if (head[1] == Error)
            {
                // The error's name is among the fields, and its text is the body's only string.
                string names = Encoding.ASCII.GetString(rest, 0, (int)fields);
                return names.Contains($"{Service}.{tolerated}\0", StringComparison.Ordinal) ? false
                    : throw new IOException(Encoding.UTF8.GetString([.. rest.Skip((int)fields + 4).SkipLast(1)]));
            }
        }
    }

    /// <summary>False for the tolerated error. A connection per call outlives no restart of systemd.</summary>
    private async Task<bool> CallAsync(
        string method, string types, DBusWriter body, string? tolerated, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(CallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        using var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), either.Token);
            await using var stream = new NetworkStream(connection);
            await AuthenticateAsync(stream, either.Token);
            await stream.WriteAsync(RequestOf(method, types, body.ToArray()), either.Token);
            return await ReadResponseAsync(stream, tolerated, either.Token);
        }
        catch (Exception exception) when (exception is SocketException or IOException
            || (exception is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            string reason = timeout.IsCancellationRequested ? "no response" : exception.Message;
            throw new IOException($"{method} of systemd at {socket}: {reason}", exception);
        }
    }
}
