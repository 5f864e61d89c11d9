using System.Buffers;
using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Tools.Keys.Lines;

/// <summary>Gathers lines, and writes them in blocks.</summary>
internal sealed partial class LineOutput(Stream stream)
{
    private const int BlockBytes = 64 << 10;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    public IBufferWriter<byte> Buffer => _buffer;

    public bool IsFull => _buffer.WrittenCount >= BlockBytes;

    /// <summary>
    /// The stream of Console drops the error of a closed pipe, so a command would go on for nobody. A FileStream would
    /// fail on a pipe that does not block, and ignore the position in a file that a script shares among commands.
    /// </summary>
    public static LineOutput OfProcess()
    {
        const int outputOnWindows = -11, outputOnUnix = 1;
        nint handle = OperatingSystem.IsWindows() ? GetStandardHandle(outputOnWindows) : outputOnUnix;
        try
        {
            return new(new AnonymousPipeClientStream(PipeDirection.Out, new SafePipeHandle(handle, ownsHandle: false)));
        }
        catch (Exception exception) when (exception is IOException or ArgumentException)
        {
            // The output is a terminal or a file.
            return new(Console.OpenStandardOutput());
        }
    }

    /// <exception cref="OutputClosedException">Nobody reads the pipe any more.</exception>
    public async Task FlushAsync(CancellationToken stop)
    {
        try
        {
            // A write to a full pipe cannot be canceled, and a signal must end the command all the same.
            await Task.Run(() => stream.Write(_buffer.WrittenSpan), stop).WaitAsync(stop);
            _buffer.ResetWrittenCount();
        }
        catch (IOException exception) when (stream is PipeStream)
        {
            throw new OutputClosedException(exception);
        }
    }

    [LibraryImport("kernel32", EntryPoint = "GetStdHandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint GetStandardHandle(int kind);
}
