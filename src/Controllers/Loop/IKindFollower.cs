namespace Keelson.Controllers.Loop;

/// <summary>Notified of the kinds that the server has; see <see cref="KnownKinds"/>.</summary>
internal interface IKindFollower
{
    void Add(KindDescription kind);

    void Remove(KindDescription kind);
}
