using Keelson.Base.Codec;
using Keelson.Store;
using Keelson.Store.Host.Local;

namespace Keelson.Tools.Keys.Sources;

/// <summary>The tool's end of a connection to a running program (docs/formats/local-access.md).</summary>
internal sealed class ProgramConnection(LocalChannel channel, string directory) : IDisposable
{
    /// <summary>The system accepts connections for a program that is suspended.</summary>
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(15);

    private readonly ProtoBuffer _received = new();

    public LocalHello Hello { get; private set; } = null!;

    /// <summary>Null if no program listens in the directory.</summary>
    /// <exception cref="IOException">The program is another user's, is newer, or does not respond.</exception>
    /// <exception cref="StoreException">It has too many connections.</exception>
    public static async Task<ProgramConnection?> OpenAsync(string directory, CancellationToken stop)
    {
        if (await ConnectAsync(directory, stop) is not { } stream)
        {
            return null;
        }

        var connection = new ProgramConnection(new LocalChannel(stream), directory);
        try
        {
            await connection.ReadHelloAsync(stop);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Releases the request, and returns the first response.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async ValueTask<ReadOnlyMemory<byte>> CallAsync(
        LocalMessage kind, ProtoBuffer request, CancellationToken stop)
    {
        try
        {
            await channel.WriteAsync(kind, request.WrittenMemory, stop);
        }
        catch (IOException exception)
        {
            throw Ended(exception);
        }

        request.Release();
        return await ReadAsync(stop);
    }

    /// <returns>A message that is valid until the next one is read.</returns>
    /// <exception cref="StoreException">The program refuses the request.</exception>
    /// <exception cref="IOException">The program has ended.</exception>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken stop)
    {
        _received.Clear();
        try
        {
            return await channel.ReadAsync(_received, stop) switch
            {
                LocalMessage.Hello or LocalMessage.Response => _received.WrittenMemory,
                LocalMessage.Refusal => throw LocalChannel.ReadRefusal(_received.Written),
                _ => throw new EndOfStreamException(),
            };
        }
        catch (IOException exception)
        {
            throw Ended(exception);
        }
    }

    public void Dispose() => channel.Dispose();

    private static async ValueTask<Stream?> ConnectAsync(string directory, CancellationToken stop)
    {
        try
        {
            return await new LocalFolder(directory).ConnectAsync(stop);
        }
        catch (UnauthorizedAccessException)
        {
            // With the cause, the message would advise to take over the program's files.
            throw new IOException(
                $"expected the user of the program that has {directory} open, found {Environment.UserName}: run this "
                + $"command as that user{(OperatingSystem.IsWindows() ? ", elevated only if the program is" : "")}");
        }
    }

    private async Task ReadHelloAsync(CancellationToken stop)
    {
        try
        {
            Hello = LocalHello.Read((await ReadAsync(stop).AsTask().WaitAsync(HelloTimeout, stop)).Span);
        }
        catch (TimeoutException exception)
        {
            throw new IOException(
                $"expected a response from the program that has {directory} open, found none in "
                + $"{HelloTimeout.TotalSeconds} s: resume it if it is suspended, as by a debugger",
                exception);
        }

        if (Hello.Version != LocalHello.CurrentVersion)
        {
            throw new IOException(
                $"expected version {LocalHello.CurrentVersion} of local access in {directory}, found {Hello.Version}: "
                + "use the tool of the program's release");
        }
    }

    private IOException Ended(IOException cause) =>
        new($"the program has closed its store in {directory}, or has exited", cause);
}
