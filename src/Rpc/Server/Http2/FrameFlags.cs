namespace Keelson.Rpc.Server.Http2;

/// <summary>The same bit has another meaning in another type of frame.</summary>
[Flags]
internal enum FrameFlags : byte
{
    None = 0,

    /// <summary>DATA and HEADERS: the last frame of this direction.</summary>
    EndStream = 1,

    /// <summary>SETTINGS and PING: the response to one.</summary>
    Acknowledgement = EndStream,

    /// <summary>HEADERS and CONTINUATION: no CONTINUATION follows.</summary>
    EndHeaders = 4,

    /// <summary>DATA and HEADERS: the payload begins with the length of the padding at its end.</summary>
    Padded = 8,

    /// <summary>HEADERS: a priority comes before the headers.</summary>
    Priority = 0x20,
}
