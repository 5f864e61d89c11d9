namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The numbers of errors (CNI specification 1.1, "Error"); from 100 on they are a plugin's own.</summary>
internal enum CniErrorCode
{
    IncompatibleVersion = 1,
    UnknownContainer = 3,
    InvalidEnvironment = 4,
    InputOutput = 5,
    Undecodable = 6,
    InvalidConfiguration = 7,
    NotAvailable = 50,
    RangeFull = 100,
    NotAsExpected = 101,
}
