package io.metroon.namespace.codec;

import com.google.protobuf.ByteString;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Quota;
import io.metroon.namespace.wire.AccountMessage;
import io.metroon.namespace.wire.CreateTokenMessage;
import io.metroon.namespace.wire.GroupsMessage;
import io.metroon.namespace.wire.PutUserMessage;
import io.metroon.namespace.wire.SetQuotaMessage;

/** Converts changes of users and tokens to protobuf messages and back. */
final class AccountMessages {
    private AccountMessages() {}

    static AccountMessage change(AccountChange change) {
        return change.dispatch(new MessageBuilder()).build();
    }

    static AccountChange change(AccountMessage message) {
        return switch (message.getChangeCase()) {
            case PUT_USER -> putUser(message.getPutUser());
            case DELETE_USER -> new AccountChange.DeleteUser(message.getDeleteUser());
            case CREATE_TOKEN -> createToken(message.getCreateToken());
            case REVOKE_TOKEN -> new AccountChange.RevokeToken(message.getRevokeToken());
            case CHANGE_NOT_SET -> throw new IllegalArgumentException("unknown kind of change");
        };
    }

    private static AccountChange putUser(PutUserMessage message) {
        return new AccountChange.PutUser(
                message.getName(),
                message.getCreate(),
                message.hasGroups() ? message.getGroups().getNamesList() : null,
                message.hasPassword() ? message.getPassword().toByteArray() : null,
                message.hasActsFor() ? message.getActsFor().getNamesList() : null,
                message.getPasswordRevision());
    }

    private static AccountChange createToken(CreateTokenMessage message) {
        return new AccountChange.CreateToken(
                message.getHash().toByteArray(),
                OperationMessages.path(message.getPath()),
                message.getReadOnly(),
                message.getLifeMillis(),
                message.getLabel(),
                message.getJob(),
                message.hasUser() ? new AccountChange.CreateToken.Given(message.getUser(), message.getKeyId()) : null,
                message.getLiteral());
    }

    private static final class MessageBuilder implements AccountChange.Handler<AccountMessage.Builder> {
        private final AccountMessage.Builder message = AccountMessage.newBuilder();

        @Override
        public AccountMessage.Builder handle(AccountChange.PutUser put) {
            PutUserMessage.Builder user = PutUserMessage.newBuilder()
                    .setName(put.name())
                    .setCreate(put.create())
                    .setPasswordRevision(put.passwordRevision());
            if (put.groups() != null) {
                user.setGroups(GroupsMessage.newBuilder().addAllNames(put.groups()));
            }
            if (put.password() != null) {
                user.setPassword(ByteString.copyFrom(put.password()));
            }
            if (put.actsFor() != null) {
                user.setActsFor(GroupsMessage.newBuilder().addAllNames(put.actsFor()));
            }
            return message.setPutUser(user);
        }

        @Override
        public AccountMessage.Builder handle(AccountChange.DeleteUser delete) {
            return message.setDeleteUser(delete.name());
        }

        @Override
        public AccountMessage.Builder handle(AccountChange.CreateToken create) {
            CreateTokenMessage.Builder token = CreateTokenMessage.newBuilder();
            if (create.given() != null) {
                token.setUser(create.given().user()).setKeyId(create.given().keyId());
            }
            return message.setCreateToken(token.setHash(ByteString.copyFrom(create.hash()))
                    .setPath(OperationMessages.path(create.path()))
                    .setReadOnly(create.readOnly())
                    .setLifeMillis(create.lifeMillis())
                    .setLabel(create.label())
                    .setJob(create.job())
                    .setLiteral(create.literal()));
        }

        @Override
        public AccountMessage.Builder handle(AccountChange.RevokeToken revoke) {
            return message.setRevokeToken(revoke.number());
        }
    }

    static SetQuotaMessage setQuota(Command.SetQuota set) {
        SetQuotaMessage.Builder message = SetQuotaMessage.newBuilder()
                .setEntriesMax(set.quota().entriesMax())
                .setBytesMax(set.quota().bytesMax());
        if (set.subject() instanceof Quota.Owner owner) {
            return (owner.group() ? message.setGroup(owner.name()) : message.setUser(owner.name())).build();
        }
        return message.setDirectory(OperationMessages.path(((Quota.Directory) set.subject()).path()))
                .build();
    }

    static Command.SetQuota setQuota(SetQuotaMessage message) {
        Quota.Subject subject = switch (message.getSubjectCase()) {
            case DIRECTORY -> new Quota.Directory(OperationMessages.path(message.getDirectory()));
            case USER -> new Quota.Owner(false, message.getUser());
            case GROUP -> new Quota.Owner(true, message.getGroup());
            case SUBJECT_NOT_SET -> throw new IllegalArgumentException("unknown subject of a quota");
        };
        return new Command.SetQuota(subject, new Quota(message.getEntriesMax(), message.getBytesMax()));
    }
}
