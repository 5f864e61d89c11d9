using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>
/// A configuration file that is reloaded while the server runs. Changes are detected by content, so swapped symlinks
/// work too. While the new content is invalid, the previous one stays in effect.
/// </summary>
internal sealed class WatchedFile
{
    private readonly string _path;
    private readonly ILogger _logger;
    private readonly ReloadMetrics _metrics;
    private byte[] _refused = [];
    private string _error = "";

    /// <param name="prefix">Begins the names of the file's metrics.</param>
    /// <exception cref="IOException">It cannot be read at the start.</exception>
    public WatchedFile(string path, string prefix, Meter meter, TimeProvider time, ILogger logger)
    {
        (_path, _logger, Content) = (path, logger, File.ReadAllBytes(path));
        _metrics = new ReloadMetrics(meter, prefix, () => Content, time);
    }

    /// <summary>What is in effect.</summary>
    public byte[] Content { get; private set; }

    /// <summary>Must not be called concurrently.</summary>
    /// <param name="apply">Puts new content into effect, or throws an exception that says why not.</param>
    public async Task PollAsync(Func<byte[], Task> apply)
    {
        byte[] content = [];
        try
        {
            content = await File.ReadAllBytesAsync(_path);
            if (!content.AsSpan().SequenceEqual(Content))
            {
                await apply(content);
                Content = content;
                _metrics.Record(isSuccess: true);
                _logger.AccessFileTaken(_path);
            }

            _error = "";
            _logger.Recovered(nameof(ApiLogMessages.AccessFileRefused), _path);
        }
        catch (Exception exception)
        {
            // Whatever is wrong with this content, later versions of the file must still be loaded. It is tried
            // again at every poll, but counts once.
            if (exception.Message != _error || !content.AsSpan().SequenceEqual(_refused))
            {
                (_error, _refused) = (exception.Message, content);
                _metrics.Record(isSuccess: false);
                _logger.AccessFileRefused(_path, _error);
            }
        }
    }
}
