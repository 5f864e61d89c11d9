using System.Security.Cryptography;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// A value parsed from files, such as a certificate and its key. The files are read again for each use, so that renewed
/// certificates need no restart. While new content is invalid, the previous value stays.
/// </summary>
public sealed class CertificateFile<T>
    where T : class
{
    /// <summary>etcd's limit (client/pkg/tlsutil/tlsutil.go).</summary>
    private const int BytesMax = 1 << 20;

    private readonly Lock _lock = new();
    private readonly string[] _paths;
    private readonly Func<IReadOnlyList<byte[]>, T> _parse;
    private readonly CertificateFileChanged? _changed;
    private byte[][] _contents;
    private bool _areContentsValid = true;
    private string _error = "";
    private T _value;

    /// <param name="paths">The files, in the order in which <paramref name="parse"/> takes their content.</param>
    /// <param name="parse">Throws <see cref="CryptographicException"/> if the content is invalid.</param>
    /// <param name="changed">Called once for each new content, and when a missing file is back, under a lock.</param>
    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public CertificateFile(
        IReadOnlyList<string> paths, Func<IReadOnlyList<byte[]>, T> parse, CertificateFileChanged? changed = null)
    {
        _paths = [.. paths];
        _parse = parse;
        _changed = changed;
        _contents = [.. _paths.Select(Read)];
        _value = Parse(_contents);
    }

    /// <summary>The value of the files as they are now, or were when they were last valid.</summary>
    public T Current
    {
        get
        {
            lock (_lock)
            {
                Refresh();
                return _value;
            }
        }
    }

    private string Names => string.Join(", ", _paths);

    private void Refresh()
    {
        try
        {
            byte[][] contents = [.. _paths.Select(Read)];
            if (!IsKnown(contents))
            {
                // Invalid content is remembered too, and so parsed and reported only once.
                (_contents, _areContentsValid) = (contents, false);
                _value = Parse(contents);
                _areContentsValid = true;
                _changed?.Invoke(Names, null);
            }
            else if (_areContentsValid && _error.Length > 0)
            {
                // A file that could not be read is back.
                _changed?.Invoke(Names, null);
            }

            _error = "";
        }
        catch (IOException exception) when (exception.Message == _error)
        {
            // The same error was already reported.
        }
        catch (IOException exception)
        {
            _error = exception.Message;
            _changed?.Invoke(Names, _error);
        }
    }

    private bool IsKnown(byte[][] contents) =>
        _contents.Zip(contents, static (known, read) => known.AsSpan().SequenceEqual(read)).All(static same => same);

    private T Parse(byte[][] contents)
    {
        try
        {
            return _parse(contents);
        }
        catch (CryptographicException exception)
        {
            throw new IOException($"{Names}: {exception.Message}", exception);
        }
    }

    private static byte[] Read(string path)
    {
        try
        {
            // On Windows, a reader that shares less would make the renewal of the file fail.
            using var file = new FileStream(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            if (file.Length > BytesMax)
            {
                throw new IOException($"file \"{path}\" exceeds {BytesMax} bytes limit");
            }

            var content = new byte[file.Length];
            file.ReadExactly(content);
            return content;
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
