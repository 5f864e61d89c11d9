using Keelson.ApiServer.Requests;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>
/// A configuration file that is reloaded while the server runs. Changes are detected by content, so swapped symlinks
/// work too. While the new content is invalid, the previous one stays in effect.
/// </summary>
/// <exception cref="IOException">It cannot be read at the start.</exception>
internal sealed class WatchedFile(string path, ILogger logger)
{
    private string _error = "";

    /// <summary>What is in effect.</summary>
    public byte[] Content { get; private set; } = File.ReadAllBytes(path);

    /// <summary>Must not be called concurrently.</summary>
    /// <param name="apply">Puts new content into effect, or throws an exception that says why not.</param>
    public async Task PollAsync(Func<byte[], Task> apply)
    {
        try
        {
            byte[] content = await File.ReadAllBytesAsync(path);
            if (!content.AsSpan().SequenceEqual(Content))
            {
                await apply(content);
                Content = content;
                logger.AccessFileTaken(path);
            }

            _error = "";
        }
        catch (Exception exception)
        {
            // Whatever is wrong with this content, later versions of the file must still be loaded.
            if (exception.Message != _error)
            {
                _error = exception.Message;
                logger.AccessFileRefused(path, _error);
            }
        }
    }
}
