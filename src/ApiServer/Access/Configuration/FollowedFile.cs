using Keelson.ApiServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Access.Configuration;

/// <summary>
/// A configuration that may change while the server runs. Its content is compared, so it also works behind links that
/// are swapped. While new content cannot be used, the former stays in effect.
/// </summary>
/// <exception cref="IOException">It cannot be read at the start.</exception>
internal sealed class FollowedFile(string path, ILogger logger)
{
    private string _fault = "";

    /// <summary>What is in effect.</summary>
    public byte[] Content { get; private set; } = File.ReadAllBytes(path);

    /// <summary>Not for two callers at once.</summary>
    /// <param name="take">Puts new content into effect, or throws an exception that says why not.</param>
    public async Task LookAsync(Func<byte[], Task> take)
    {
        try
        {
            byte[] content = await File.ReadAllBytesAsync(path);
            if (!content.AsSpan().SequenceEqual(Content))
            {
                await take(content);
                Content = content;
                logger.AccessFileTaken(path);
            }

            _fault = "";
        }
        catch (Exception exception)
        {
            // Whatever is wrong with this content, the next must still be looked at.
            if (exception.Message != _fault)
            {
                _fault = exception.Message;
                logger.AccessFileRefused(path, _fault);
            }
        }
    }
}
