using System.Buffers.Text;
using System.Text.Json;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// The position of a paginated list. The server keeps no state for it. The encoding is kube-apiserver's, so either
/// server can continue the other's list (apiserver, pkg/storage/continue.go).
/// </summary>
/// <param name="Revision">The revision of the first page; -1 to continue at the newest revision.</param>
/// <param name="LastKey">The last key that was sent, without the kind's prefix.</param>
internal sealed record ContinueToken(long Revision, string LastKey)
{
    private const string Error =
        "invalid continue token: continue key is not valid: it was not returned by a list of this kind";

    private const string Version = "meta.k8s.io/v1";

    /// <summary>Appended to a key, it gives the next possible key.</summary>
    private const char NextKeySuffix = '\0';

    public string Write()
    {
        var text = new PooledBuffer();
        var json = new Objects.Json.JsonWriter(text);
        json.BeginObject();
        json.Property("\"v\":"u8);
        json.Text(Version);
        json.Property("\"rv\":"u8);
        json.Number(Revision);
        json.Property("\"start\":"u8);
        json.Text(LastKey + NextKeySuffix);
        json.EndObject();
        string token = Base64Url.EncodeToString(text.Written);
        text.Release();
        return token;
    }

    /// <exception cref="FormatException">The token is invalid; the message says why.</exception>
    public static ContinueToken Read(string token)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(Base64Url.DecodeFromChars(token));
            JsonElement root = document.RootElement;
            string start = root.GetProperty("start").GetString() ?? "";
            long revision = root.GetProperty("rv").GetInt64();
            if (root.GetProperty("v").GetString() != Version || start.Length < 2 || revision == 0
                || start.TrimEnd(NextKeySuffix).Split('/').Contains(".."))
            {
                throw new FormatException(Error);
            }

            // The key begins with a slash if kube-apiserver served the page from its watch cache.
            return new ContinueToken(revision, start.TrimStart('/').TrimEnd(NextKeySuffix));
        }
        catch (Exception exception)
            when (exception is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new FormatException(Error, exception);
        }
    }
}
