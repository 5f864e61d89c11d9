namespace Keelson.Network.Dns;

/// <summary>How a query ended. Numbers above 15 need EDNS.</summary>
internal enum ResponseCode
{
    NoError = 0,
    FormErr = 1,
    ServFail = 2,
    NXDomain = 3,
    NotImp = 4,
    Refused = 5,
    BadVers = 16,
}
