using System.IO.Pipes;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Keelson.Store.Host.Local;

/// <summary>
/// The endpoint on Windows: a named pipe. Its name is random, so that no other user can take it first, and is in a
/// file.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class LocalPipe : ILocalEndpoint
{
    private const string Prefix = "keelson-";
    private const int BufferBytes = 64 << 10;

    /// <summary>.NET waits for a pipe that is gone as it does for one whose next instance is not ready.</summary>
    private const int ConnectMilliseconds = 2000;

    private readonly string _name = $"{Prefix}{Guid.NewGuid():N}";
    private readonly Lock _lock = new();
    private NamedPipeServerStream _waiting;
    private bool _isDisposed;

    public LocalPipe(string file)
    {
        File.WriteAllText(file, _name);
        _waiting = CreateInstance(PipeOptions.FirstPipeInstance);
    }

    /// <inheritdoc cref="LocalFolder.ConnectAsync"/>
    public static async ValueTask<Stream?> ConnectAsync(string file, CancellationToken cancellation)
    {
        if (!File.Exists(file) || await File.ReadAllTextAsync(file, cancellation) is var name && !IsName(name))
        {
            return null;
        }

        // The option checks the pipe's owner, since anybody may take the name of a killed program's pipe.
        var pipe = new NamedPipeClientStream(
            ".", name, PipeDirection.InOut, PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly);
        try
        {
            await pipe.ConnectAsync(ConnectMilliseconds, cancellation);
            return pipe;
        }
        catch (TimeoutException)
        {
            // The program was killed, and has left the file.
            await pipe.DisposeAsync();
            return null;
        }
        catch
        {
            await pipe.DisposeAsync();
            throw;
        }
    }

    public async ValueTask<Stream> AcceptAsync(CancellationToken cancellation)
    {
        try
        {
            await _waiting.WaitForConnectionAsync(cancellation);
        }
        catch (IOException)
        {
            // A client has left at once, which uses the instance up.
            await Replace().DisposeAsync();
            throw;
        }

        return Replace();
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _waiting.Dispose();
        }
    }

    private static bool IsName(string text) =>
        text.StartsWith(Prefix, StringComparison.Ordinal) && Guid.TryParseExact(text.AsSpan(Prefix.Length), "N", out _);

    /// <summary>Returns the former instance. The pipe always has one, so its name is never free.</summary>
    private NamedPipeServerStream Replace()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            NamedPipeServerStream former = _waiting;
            _waiting = CreateInstance(PipeOptions.None);
            return former;
        }
    }

    /// <summary>PipeOptions.CurrentUserOnly would admit that user from other machines too.</summary>
    private NamedPipeServerStream CreateInstance(PipeOptions options)
    {
        using var identity = WindowsIdentity.GetCurrent();
        var network = new SecurityIdentifier(WellKnownSidType.NetworkSid, domainSid: null);
        var security = new PipeSecurity();
        security.SetOwner(identity.Owner!);
        security.AddAccessRule(new PipeAccessRule(network, PipeAccessRights.FullControl, AccessControlType.Deny));
        security.AddAccessRule(
            new PipeAccessRule(identity.User!, PipeAccessRights.FullControl, AccessControlType.Allow));
        return NamedPipeServerStreamAcl.Create(
            _name, PipeDirection.InOut, NamedPipeServerStream.MaxAllowedServerInstances, PipeTransmissionMode.Byte,
            PipeOptions.Asynchronous | options, BufferBytes, BufferBytes, security);
    }
}
