using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>
/// Requests to the kernel, one at a time (netlink(7)). It stays in the network namespace of the thread that opened it.
/// </summary>
internal sealed class NetlinkSocket : IDisposable
{
    private const string Library = "libc";
    private const int Interrupted = 4;
    private const int TryAgain = 11;
    private const ushort Acknowledge = 0x4;
    private const ushort DumpAll = 0x300;

    private readonly SafeFileHandle _socket;

    // The kernel makes no part of a dump larger than 32 KiB.
    private readonly byte[] _buffer = new byte[32 << 10];
    private uint _sequence;

    private NetlinkSocket(int protocol)
    {
        const int netlink = 16, rawCloseOnExec = 0x80003, level = 270, shortErrors = 10, explainedErrors = 11;
        int socket = Open(netlink, rawCloseOnExec, protocol);
        _socket = socket >= 0 ? new SafeFileHandle(socket, ownsHandle: true) : throw LastError("open a netlink socket");
        int on = 1;
        _ = SetOption(socket, level, shortErrors, ref on, sizeof(int));
        _ = SetOption(socket, level, explainedErrors, ref on, sizeof(int));
    }

    /// <summary>Gets a message without netlink's header. The bytes last only as long as the call.</summary>
    public delegate void Reader(ReadOnlySpan<byte> message);

    private int Descriptor => (int)_socket.DangerousGetHandle();

    public static NetlinkSocket ForRouting() => new(0);

    public static NetlinkSocket ForNetfilter() => new(12);

    /// <param name="request">A change, or a query with one response.</param>
    /// <param name="what">For the error: "add a route".</param>
    /// <param name="read">Gets the response.</param>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public void Request(NetlinkRequest request, string what, Reader? read = null) =>
        Exchange(request, Acknowledge, what, read);

    /// <summary>False if the kernel says that there is no such thing.</summary>
    public bool TryRequest(NetlinkRequest request, string what, Reader? read = null)
    {
        try
        {
            Request(request, what, read);
            return true;
        }
        catch (NetlinkException exception) when (exception.IsMissing)
        {
            return false;
        }
    }

    /// <summary>False if the table changed meanwhile, so that entries may be missing.</summary>
    public bool Dump(NetlinkRequest request, string what, Reader read) => Exchange(request, DumpAll, what, read);

    /// <summary>A whole table, as it was at one moment; <paramref name="parse"/> leaves entries out by null.</summary>
    public List<T> List<T>(NetlinkRequest request, string what, Func<ReadOnlySpan<byte>, T?> parse)
        where T : class
    {
        const int triesMax = 20;
        List<T> all = [];
        for (int tries = 0; tries < triesMax; tries++)
        {
            all.Clear();
            if (Dump(request, what, Add))
            {
                return all;
            }
        }

        throw Error(what, TryAgain);

        void Add(ReadOnlySpan<byte> message)
        {
            if (parse(message) is { } one)
            {
                all.Add(one);
            }
        }
    }

    public void Dispose() => _socket.Dispose();

    private static NetlinkException LastError(string what) => Error(what, Marshal.GetLastPInvokeError());

    private static NetlinkException Error(string what, int number, string detail = "") =>
        new($"{what}: {new Win32Exception(number).Message}{(detail.Length > 0 ? $" ({detail})" : "")}", number);

    /// <summary>An error message has the errno, the request's header, and optionally a text.</summary>
    private static void CheckEnd(ReadOnlySpan<byte> body, bool isExplained, string what)
    {
        int number = body.Length >= sizeof(int) ? -MemoryMarshal.Read<int>(body) : 0;
        if (number > 0)
        {
            const int start = sizeof(int) + NetlinkRequest.HeaderBytes;
            ReadOnlySpan<byte> words = isExplained ? new NetlinkAttributes(body[start..])[1] : [];
            throw Error(what, number, Encoding.UTF8.GetString(words.TrimEnd((byte)0)));
        }
    }

    private bool Exchange(NetlinkRequest request, ushort flags, string what, Reader? read)
    {
        const ushort error = 2, done = 3, inconsistent = 0x10, explained = 0x200;
        Span<byte> bytes = request.Finish(flags, ++_sequence);
        if (Send(Descriptor, ref bytes[0], bytes.Length, 0) < 0)
        {
            throw LastError(what);
        }

        bool isWhole = true;
        while (true)
        {
            for (ReadOnlySpan<byte> rest = Receive(what); rest.Length >= NetlinkRequest.HeaderBytes;)
            {
                ReadOnlySpan<byte> message = rest[..MemoryMarshal.Read<int>(rest)];
                rest = rest[Math.Min(NetlinkAttributes.Align(message.Length), rest.Length)..];
                if (MemoryMarshal.Read<uint>(message[8..]) != _sequence)
                {
                    continue;
                }

                ushort type = MemoryMarshal.Read<ushort>(message[4..]);
                ushort marks = MemoryMarshal.Read<ushort>(message[6..]);
                isWhole &= (marks & inconsistent) == 0;
                if (type is error or done)
                {
                    CheckEnd(message[NetlinkRequest.HeaderBytes..], type == error && (marks & explained) != 0, what);
                    return isWhole;
                }

                read?.Invoke(message[NetlinkRequest.HeaderBytes..]);
            }
        }
    }

    private ReadOnlySpan<byte> Receive(string what)
    {
        const int returnRealLength = 0x20, tooLong = 90;
        while (true)
        {
            nint length = Receive(Descriptor, ref _buffer[0], _buffer.Length, returnRealLength);
            if (length >= 0)
            {
                return length <= _buffer.Length ? _buffer.AsSpan(0, (int)length) : throw Error(what, tooLong);
            }

            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw LastError(what);
            }
        }
    }

    [DllImport(Library, EntryPoint = "socket", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(int family, int type, int protocol);

    [DllImport(Library, EntryPoint = "setsockopt")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetOption(int socket, int level, int name, ref int value, int length);

    [DllImport(Library, EntryPoint = "send", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Send(int socket, ref byte bytes, nint length, int flags);

    [DllImport(Library, EntryPoint = "recv", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Receive(int socket, ref byte bytes, nint length, int flags);
}
