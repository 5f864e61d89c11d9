using Google.Protobuf;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>A request, and who may make it.</summary>
/// <param name="Right">What its caller needs.</param>
/// <param name="Request">The request, or the first of a stream.</param>
/// <param name="Name">Tells several requests of a call apart.</param>
internal sealed record AccessProbe(string Path, Right Right, IMessage Request, string Name = "")
{
    public override string ToString() => $"{Path} {Name}";
}
