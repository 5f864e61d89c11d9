using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Members as /v2/members shows and takes them (etcd 3.5, httptypes/member.go).</summary>
internal static class MemberJson
{
    public static void Write(IBufferWriter<byte> output, IEnumerable<Member> members)
    {
        output.Write("{\"members\":"u8);
        WriteList(output, members, WriteMember);
        output.Write("}\n"u8);
    }

    public static void Write(IBufferWriter<byte> output, Member member)
    {
        WriteMember(output, member);
        output.Write("\n"u8);
    }

    /// <summary>The peer URLs in a body, or what is wrong with it.</summary>
    public static (string[] Urls, string Error) ReadUrls(ReadOnlySpan<byte> body)
    {
        try
        {
            var reader = new Utf8JsonReader(body);
            using var document = JsonDocument.ParseValue(ref reader);
            string[] urls = document.RootElement.TryGetProperty("peerURLs", out JsonElement list)
                ? [.. list.EnumerateArray().Select(static url => url.GetString() ?? "")]
                : [];
            string? error = urls.Length == 0 ? "no valid URLs given" : urls.Select(FindError).FirstOrDefault(IsError);
            return (urls, error ?? "");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return ([], exception.Message);
        }
    }

    private static bool IsError(string? error) => error is not null;

    private static string? FindError(string url) =>
        EndpointUrl.Parse(url.Trim(), out string error) is null ? error : null;

    private static void WriteMember(IBufferWriter<byte> output, Member member)
    {
        output.Write("{\"id\":"u8);
        V2Json.WriteText(output, new MemberId(member.ID).ToString());
        output.Write(",\"name\":"u8);
        V2Json.WriteText(output, member.Name);
        output.Write(",\"peerURLs\":"u8);
        WriteList(output, member.PeerURLs, V2Json.WriteText);
        output.Write(",\"clientURLs\":"u8);
        WriteList(output, member.ClientURLs, V2Json.WriteText);
        output.Write("}"u8);
    }

    private static void WriteList<T>(
        IBufferWriter<byte> output, IEnumerable<T> values, Action<IBufferWriter<byte>, T> write)
    {
        output.Write("["u8);
        bool any = false;
        foreach (T value in values)
        {
            output.Write(any ? ","u8 : ""u8);
            write(output, value);
            any = true;
        }

        output.Write("]"u8);
    }
}
