using System.Text;

namespace Keelson.Hosting.Text;

/// <summary>Reads text files in UTF-8, or in the encoding of their byte order mark.</summary>
internal static class TextFile
{
    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="IOException">The file cannot be read, or has another encoding.</exception>
    public static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path, Strict);
        }
        catch (DecoderFallbackException exception)
        {
            throw new IOException(
                $"{path} is not UTF-8 (it has the byte 0x{exception.BytesUnknown?.FirstOrDefault():x2}): "
                + "save it as UTF-8", exception);
        }
    }
}
