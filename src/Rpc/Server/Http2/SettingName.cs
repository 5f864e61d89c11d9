namespace Keelson.Rpc.Server.Http2;

/// <summary>RFC 9113, section 6.5.2.</summary>
internal enum SettingName : short
{
    EnablePush = 2,
    ConcurrentStreamsMax = 3,
    InitialWindow = 4,
    FrameBytesMax = 5,
    HeaderBytesMax = 6,
}
