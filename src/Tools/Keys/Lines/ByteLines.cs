using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Keelson.Tools.Keys.Lines;

/// <summary>
/// Splits a stream into lines of UTF-8, however an editor or a shell saved it: with any line ends, with a byte order
/// mark, or as UTF-16, which Windows PowerShell writes. A StreamReader would neither bound a line nor say which one has
/// a wrong byte.
/// </summary>
/// <param name="input">Stays open.</param>
internal sealed class ByteLines(Stream input)
{
    /// <summary>A value of 64 MiB fits even if each of its bytes needs an escape.</summary>
    public const int LineBytesMax = 512 << 20;

    private Stream? _text;
    private byte[] _buffer = new byte[64 << 10];
    private int _start;
    private int _end;
    private bool _followsReturn;

    /// <summary>The line that was read last, or whose reading has failed, from 1.</summary>
    public long Number { get; private set; }

    /// <summary>The next line without its end, valid until the next call; null after the last.</summary>
    /// <exception cref="FormatException">The line is too long.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken stop)
    {
        Number++;
        _text ??= await OpenAsUtf8Async().WaitAsync(stop);
        if (_followsReturn && (_start < _end || await FillAsync(stop)) && _buffer[_start] == '\n')
        {
            _start++;
        }

        int searched = 0;
        do
        {
            int found = _buffer.AsSpan((_start + searched).._end).IndexOfAny("\r\n"u8);
            if (found >= 0)
            {
                _followsReturn = _buffer[_start + searched + found] == '\r';
                return Take(searched + found, ending: 1);
            }

            searched = _end - _start;
        }
        while (await FillAsync(stop));

        _followsReturn = false;
        if (searched == 0)
        {
            return null;
        }

        return Take(searched, ending: 0);
    }

    private ReadOnlyMemory<byte> Take(int length, int ending)
    {
        ReadOnlyMemory<byte> line = _buffer.AsMemory(_start, length);
        _start += length + ending;
        // A byte order mark is no text. Files that were joined have one at the start of each part.
        return line.Span.StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line;
    }

    /// <summary>The reader only names the encoding. Its own decoders would replace wrong bytes in silence.</summary>
    private async Task<Stream> OpenAsUtf8Async()
    {
        var pipe = PipeReader.Create(input, new(bufferSize: _buffer.Length, leaveOpen: true));
        ReadOnlySequence<byte> start = (await pipe.ReadAtLeastAsync(4)).Buffer;
        using var reader = new StreamReader(new MemoryStream(start.ToArray()));
        _ = reader.Peek();
        pipe.AdvanceTo(start.Start);
        var strict = Encoding.GetEncoding(
            reader.CurrentEncoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        return strict is UTF8Encoding
            ? pipe.AsStream()
            : Encoding.CreateTranscodingStream(pipe.AsStream(), strict, Encoding.UTF8);
    }

    /// <summary>False at the end of the stream.</summary>
    private async ValueTask<bool> FillAsync(CancellationToken stop)
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end == LineBytesMax)
        {
            throw new FormatException($"expected a line of under {LineBytesMax >> 20} MiB, found a longer one");
        }

        if (_end == _buffer.Length)
        {
            Array.Resize(ref _buffer, 2 * _end);
        }

        try
        {
            // A read of standard input cannot be canceled.
            int read = await _text!.ReadAsync(_buffer.AsMemory(_end), stop).AsTask().WaitAsync(stop);
            _end += read;
            return read > 0;
        }
        catch (DecoderFallbackException exception)
        {
            throw new FormatException(
                "expected UTF-16, as the file begins, found other bytes here or further on: save it as UTF-8",
                exception);
        }
    }
}
