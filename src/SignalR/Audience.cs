namespace Keelson.SignalR;

/// <summary>What the names of a message's receivers stand for. The numbers are stored.</summary>
internal enum Audience
{
    All = 0,
    Connections = 1,
    Groups = 2,
    Users = 3,
}
