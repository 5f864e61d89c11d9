namespace Keelson.Network.Dns;

/// <summary>What a query asks for.</summary>
/// <param name="Name">In the form of <see cref="DomainName"/>.</param>
/// <param name="Class">The Internet's, except in queries about a server itself.</param>
internal sealed record Question(string Name, RecordType Type, ushort Class = Question.Internet)
{
    public const ushort Internet = 1;
}
