using System.Text;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>One change as it is stored (docs/formats/changes.md). It needs no other record to be read.</summary>
internal sealed record ChangeRecord(ChangeAction Action, ChangeSource Source, string User)
{
    private const byte Version = 1;

    /// <summary>The field manager, which usually names the program; may be empty.</summary>
    public string Manager { get; init; } = "";

    public string Kind { get; init; } = "";

    /// <summary>The subresource of the request, such as "scale" or "eviction"; may be empty.</summary>
    public string Subresource { get; init; } = "";

    /// <summary>The object's key if <see cref="States"/> is encrypted as the object is; else empty.</summary>
    public string EncryptedAs { get; init; } = "";

    /// <summary>From <see cref="ObjectStates.Encode"/>; empty if there was no room for them.</summary>
    public ReadOnlyMemory<byte> States { get; init; }

    /// <summary>Null if the value is damaged, or of a later version.</summary>
    public static ChangeRecord? Decode(ReadOnlyMemory<byte> value)
    {
        if (value.Span is not [Version, <= (byte)ChangeAction.Deleted, <= (byte)ChangeSource.Controllers, ..])
        {
            return null;
        }

        ReadOnlySpan<byte> rest = value.Span[3..];
        var texts = new string[5];
        for (int index = 0; index < texts.Length; index++)
        {
            int end = rest.IndexOf((byte)0);
            if (end < 0)
            {
                return null;
            }

            texts[index] = Encoding.UTF8.GetString(rest[..end]);
            rest = rest[(end + 1)..];
        }

        return new ChangeRecord((ChangeAction)value.Span[1], (ChangeSource)value.Span[2], texts[0])
        {
            Manager = texts[1],
            Kind = texts[2],
            Subresource = texts[3],
            EncryptedAs = texts[4],
            States = rest.ToArray(),
        };
    }

    public byte[] Encode()
    {
        // An external authenticator may send any name.
        string texts = $"{User.Replace('\0', '\ufffd')}\0{Manager}\0{Kind}\0{Subresource}\0{EncryptedAs}\0";
        return [Version, (byte)Action, (byte)Source, .. Encoding.UTF8.GetBytes(texts), .. States.Span];
    }
}
